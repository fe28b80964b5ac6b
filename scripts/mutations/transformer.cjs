// Compiles as @swc/jest does, but begins each central function with a call to the probe of `probe.cjs`. The work tree stays unchanged.
const swc = require('@swc/jest');
const { relative } = require('node:path');
const central = require('./central-functions.json');

function withProbes(text, file) {
  if (!(file in central)) return text;
  // TypeScript takes long to load, and most runs find all files in Jest's cache.
  const places = require('./functions.cjs')
    .functionsIn(text)
    .filter(({ name }) => name === central[file]);
  return places.reduceRight((code, { position }) => `${code.slice(0, position)}mutationProbe('${file}');${code.slice(position)}`, text);
}

exports.createTransformer = (options) => {
  const compiler = swc.createTransformer(options);
  return {
    getCacheKey: (text, path, ...rest) => compiler.getCacheKey(`${central[relative('.', path)]} ${text}`, path, ...rest),
    process: (text, path, ...rest) => compiler.process(withProbes(text, relative('.', path)), path, ...rest),
    processAsync: (text, path, ...rest) => compiler.processAsync(withProbes(text, relative('.', path)), path, ...rest),
  };
};
