const ts = require('typescript');

/** @returns the name of each function declaration and method in a source text, with the position at which its statements begin */
exports.functionsIn = function functionsIn(text) {
  const source = ts.createSourceFile('source.ts', text, ts.ScriptTarget.Latest);
  const found = [];
  const visit = (node) => {
    const isNamed = ts.isFunctionDeclaration(node) || ts.isMethodDeclaration(node);
    if (isNamed && node.body !== undefined) found.push({ name: node.name?.text, position: node.body.statements.pos });
    else ts.forEachChild(node, visit);
  };
  visit(source);
  return found;
};
