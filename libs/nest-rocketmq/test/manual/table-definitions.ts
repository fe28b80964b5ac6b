// Translates the statements of `databaseSchema` into the files of the folder `schemas`.
import { databaseSchema, type DatabaseDialect } from '../../src/index.js';

interface Column {
  readonly name: string;
  readonly type: string;
  /** The length or the precision. */
  readonly size: string | undefined;
  /** Everything after the type. */
  readonly rest: string;
}

interface Table {
  readonly name: string;
  readonly columns: readonly Column[];
  readonly compositeKey: readonly string[] | undefined;
  readonly indexes: readonly { readonly name: string; readonly on: string }[];
}

const NOTE = 'The tables of RocketMQDatabaseModule. This file is generated from databaseSchema.';

function tablesOf(dialect: DatabaseDialect): Table[] {
  const statements = databaseSchema(dialect);
  return statements.flatMap((statement) => {
    const [, name, body = ''] = /^CREATE TABLE IF NOT EXISTS (\w+) \((.*)\n\)/s.exec(statement) ?? [];
    if (name === undefined) return [];
    const columns = [...body.matchAll(/^ +([a-z_]+) (\w+)(?:\((\d+)\))?(.*?),?$/gm)];
    const separate = statements.join('\n').matchAll(new RegExp(`INDEX IF NOT EXISTS (\\w+) ON ${name} \\((.*)\\)`, 'g'));
    return {
      name,
      columns: columns.map(([, column = '', type = '', size, rest = '']) => ({ name: column, type, size, rest })),
      compositeKey: /PRIMARY KEY \((.*)\)/.exec(body)?.[1]?.split(', '),
      indexes: [...body.matchAll(/INDEX (\w+) \((.*)\)/g), ...separate].map(([, index = '', on = '']) => ({ name: index, on })),
    };
  });
}

/** Each tool's form of a type or of a phrase. A `#` stands for the size, and a `%` for the table. */
type Forms = Readonly<Record<string, string>>;

function formOf(forms: Forms, { type, size = '' }: Column): string {
  const form = forms[type];
  if (form === undefined) throw new Error(`the generator does not know the type ${type}`);
  return form.replace('#', size);
}

const phrasesOf = (forms: Forms, { rest }: Column, table: string) =>
  Object.entries(forms).flatMap(([phrase, form]) => (rest.includes(phrase) ? form.replace('%', table) : []));

const PRISMA_PHRASES = { 'PRIMARY KEY': '@id', AUTO_INCREMENT: '@default(autoincrement())', 'now()': '@default(now())' };
const PRISMA_BASICS = { text: 'String', bytea: 'Bytes', bigint: 'BigInt', bigserial: 'BigInt @default(autoincrement())' };

const PRISMA = {
  postgres: {
    types: {
      ...PRISMA_BASICS,
      varchar: 'String @db.VarChar(#)',
      timestamptz: 'DateTime @db.Timestamptz(6)',
      uuid: 'String @db.Uuid',
      jsonb: 'Json',
    },
    phrases: { ...PRISMA_PHRASES, UNIQUE: '@unique', infinity: `@default(dbgenerated("'-infinity'::timestamp with time zone"))` },
    last: ['@@ignore'],
  },
  mysql: {
    types: {
      bigint: 'BigInt @db.BigInt',
      binary: 'Bytes @db.Binary(#)',
      blob: 'Bytes @db.Blob',
      char: 'String @db.Char(#)',
      datetime: 'DateTime @db.DateTime(#)',
      longblob: 'Bytes @db.LongBlob',
      mediumblob: 'Bytes @db.MediumBlob',
      mediumtext: 'String @db.MediumText',
      varbinary: 'Bytes @db.VarBinary(#)',
      varchar: 'String @db.VarChar(#)',
    },
    phrases: PRISMA_PHRASES,
    last: ['@@ignore'],
  },
  version8: {
    types: {
      ...PRISMA_BASICS,
      varchar: 'String(storage: varchar, length: #)',
      timestamptz: 'DateTime(precision: 6)',
      uuid: 'Uuid',
      jsonb: 'Json(storage: jsonb)',
    },
    phrases: { ...PRISMA_PHRASES, UNIQUE: '@unique(map: "%_id_key")', infinity: '@default(timestamptz`-infinity`)' },
    last: [],
  },
};

function prismaModels(dialect: DatabaseDialect, forms: (typeof PRISMA)[keyof typeof PRISMA]): string {
  const fieldOf = (column: Column, table: string) => {
    // A date of Prisma 8 cannot be infinite.
    const isText = forms === PRISMA.version8 && column.rest.includes('infinity');
    const [type, ...native] = (isText ? 'DateTime(as: string)' : formOf(forms.types, column)).split(/ (?=@)/);
    const optional = /NOT NULL|PRIMARY KEY/.test(column.rest) ? '' : '?';
    return [column.name, `${type}${optional}`, ...phrasesOf(forms.phrases, column, table), ...native].join(' ');
  };
  const models = tablesOf(dialect).map(({ name, columns, compositeKey, indexes }) => {
    const lines = [
      ...columns.map((column) => fieldOf(column, name)),
      ...(compositeKey === undefined ? [] : [`@@id([${compositeKey.join(', ')}])`]),
      // A model cannot declare an index on an expression.
      ...indexes.filter(({ on }) => !on.includes('(')).map((index) => `@@index([${index.on}], map: "${index.name}")`),
      ...forms.last,
    ];
    return `model ${name} {\n${lines.map((line) => `  ${line}\n`).join('')}}\n`;
  });
  return [`// ${NOTE}\n`, ...models].join('\n');
}

const DRIZZLE_PHRASES = {
  AUTO_INCREMENT: '.autoincrement()',
  'PRIMARY KEY': '.primaryKey()',
  'NOT NULL': '.notNull()',
  UNIQUE: ".unique('%_id_key')",
  'now()': '.defaultNow()',
  infinity: ".default(sql`'-infinity'`)",
};

const DRIZZLE = {
  postgres: {
    header: `import { sql } from 'drizzle-orm';
import { bigint, bigserial, customType, index, jsonb, pgTable, primaryKey, text, timestamp, uuid, varchar } from 'drizzle-orm/pg-core';`,
    table: 'pgTable',
    types: {
      bigint: "bigint({ mode: 'bigint' })",
      bigserial: "bigserial({ mode: 'bigint' })",
      bytea: "bytes('bytea')",
      jsonb: 'jsonb()',
      text: 'text()',
      timestamptz: 'timestamp({ withTimezone: true })',
      uuid: 'uuid()',
      varchar: 'varchar({ length: # })',
    },
  },
  mysql: {
    header: `import { bigint, binary, char, customType, datetime, index, mediumtext, mysqlTable, varbinary, varchar } from 'drizzle-orm/mysql-core';`,
    table: 'mysqlTable',
    types: {
      bigint: "bigint({ mode: 'bigint' })",
      binary: 'binary({ length: # })',
      blob: "bytes('blob')",
      char: 'char({ length: # })',
      datetime: 'datetime({ fsp: # })',
      longblob: "bytes('longblob')",
      mediumblob: "bytes('mediumblob')",
      mediumtext: 'mediumtext()',
      varbinary: 'varbinary({ length: # })',
      varchar: 'varchar({ length: # })',
    },
  },
};

function drizzleTables(dialect: DatabaseDialect): string {
  const { header, table, types } = DRIZZLE[dialect];
  const columnsOf = (on: string) =>
    on.includes('(') ? `sql\`${on.replace(/\((\w+)\)/, '($${table.$1})')}\`` : on.replace(/\w+/g, 'table.$&');
  const tables = tablesOf(dialect).map(({ name, columns, compositeKey, indexes }) => {
    const fields = columns.map(
      (column) => `    ${column.name}: ${formOf(types, column)}${phrasesOf(DRIZZLE_PHRASES, column, name).join('')},\n`,
    );
    const constraints = [
      ...(compositeKey === undefined ? [] : [`primaryKey({ name: '${name}_pkey', columns: [${columnsOf(compositeKey.join(', '))}] })`]),
      ...indexes.map((index) => `index('${index.name}').on(${columnsOf(index.on)})`),
    ];
    const constant = name.replace(/_(\w)/g, (_, letter: string) => letter.toUpperCase());
    const list = constraints.map((line) => `    ${line},\n`).join('');
    return `export const ${constant} = ${table}(\n  '${name}',\n  {\n${fields.join('')}  },\n  (table) => [\n${list}  ],\n);\n`;
  });
  const bytes = 'const bytes = (type: string) => customType<{ data: Buffer }>({ dataType: () => type })();\n';
  return [`// ${NOTE}\n${header}\n`, bytes, ...tables].join('\n');
}

const migration = (dialect: DatabaseDialect) =>
  [`-- ${NOTE}\n`, ...databaseSchema(dialect).map((statement) => `${statement};\n`)].join('\n');

export const tableDefinitions = (): Readonly<Record<string, string>> => ({
  'drizzle-mysql.ts': drizzleTables('mysql'),
  'drizzle-postgres.ts': drizzleTables('postgres'),
  'mysql.prisma': prismaModels('mysql', PRISMA.mysql),
  'mysql.sql': migration('mysql'),
  'postgres.prisma': prismaModels('postgres', PRISMA.postgres),
  'postgres.sql': migration('postgres'),
  'prisma-8.prisma': prismaModels('postgres', PRISMA.version8),
});
