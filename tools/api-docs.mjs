// Writes docs/api from the doc comments of the exports: one page for each entry point of the libraries. The packages of a release contain these pages, so
// run this before you pack one.
// Usage: node tools/api-docs.mjs
import { Application, Converter, OptionDefaults } from 'typedoc';
import { publicEntries } from '../scripts/public-names.mjs';

const entries = publicEntries('.')
  .filter(({ name }) => !/^rocketmq-(console|grpc)/.test(name))
  .map(({ source, name }) => [source, name]);
const nameOf = new Map(entries.map(([file, name]) => [file.replace(/^libs\/|(\/index)?\.ts$/g, ''), name]));

async function write(out) {
  const app = await Application.bootstrapWithPlugins({
    plugin: ['typedoc-plugin-markdown'],
    entryPoints: entries.map(([file]) => file),
    tsconfig: 'tsconfig.check.json',
    out,
    // `npm run typecheck` reports type errors.
    skipErrorChecking: true,
    validation: { notExported: false },
    logLevel: 'Warn',
    blockTags: [...OptionDefaults.blockTags, '@alias'],
    readme: 'none',
    name: 'API',
    disableSources: true,
    excludePrivate: true,
    excludeProtected: true,
    excludeInternal: true,
    excludeExternals: true,
    router: 'module',
    hidePageHeader: true,
    hideBreadcrumbs: true,
    useCodeBlocks: true,
    parametersFormat: 'table',
    interfacePropertiesFormat: 'table',
    typeAliasPropertiesFormat: 'table',
  });
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const page of project.children ?? []) page.name = nameOf.get(page.name) ?? page.name;
  });
  const project = await app.convert();
  if (project === undefined) throw new Error('typedoc could not read the sources');
  await app.generateOutputs(project);
  if (app.logger.hasErrors()) throw new Error('typedoc could not write the pages');
}

await write('docs/api');
