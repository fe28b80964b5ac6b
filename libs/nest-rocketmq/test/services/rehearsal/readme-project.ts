// A project into which a test copies the examples of the README, as a reader does.
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const repository = resolve(import.meta.dirname, '../../../../..');
const examplesOf = (page: string) =>
  [...readFileSync(join(repository, page), 'utf8').matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(([, code = '']) => code);

export const readmeExamples = examplesOf('README.md');
const examples = [...readmeExamples, ...examplesOf('docs/nest/testing.md')];
export const exampleWith = (text: string) => examples.find((code) => code.includes(text)) as string;

// The README leaves the entities to the reader.
const ENTITIES = `
import { Column, Entity, PrimaryColumn, PrimaryGeneratedColumn } from 'typeorm';
@Entity() export class Order { @PrimaryColumn() id!: string; @Column() total!: number; }
@Entity() export class Charge { @PrimaryGeneratedColumn() id!: number; @Column() orderId!: string; @Column() amount!: number; }
`;
const IMPORT = `import { Charge, Order } from './entities.js';\n`;

/** Gives each test a new project. @returns a function that writes a file into it, and returns the path */
export function useProject(): (name: string, code: string) => string {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'readme-'));
    symlinkSync(join(repository, 'node_modules'), join(folder, 'node_modules'));
    writeFileSync(join(folder, 'entities.ts'), ENTITIES);
  });
  afterEach(() => rmSync(folder, { recursive: true }));
  return (name, code) => {
    writeFileSync(join(folder, `${name}.ts`), IMPORT + code);
    return join(folder, `${name}.ts`);
  };
}

/** Adds the checkout to the root module of the first program, as the README tells its reader to. @param options those of TypeORM */
export function withCheckout(main: string, options: object): string {
  const imports = `import { TypeOrmModule } from '@nestjs/typeorm'; import { CheckoutModule } from './checkout.js';\n`;
  const database = `TypeOrmModule.forRoot({ ...${JSON.stringify(options)}, entities: [Order, Charge] })`;
  return imports + main.replace('imports: [', `imports: [${database}, CheckoutModule,`);
}
