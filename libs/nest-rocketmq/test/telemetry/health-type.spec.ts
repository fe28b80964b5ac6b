import { resolve } from 'node:path';
import ts from 'typescript';

it('gives the result of the health indicator a type when @nestjs/terminus is not installed', () => {
  const path = resolve('libs/nest-rocketmq/src/health/rocketmq.health-indicator.ts');
  // With noResolve, the compiler finds none of the imported modules.
  const program = ts.createProgram([path], { noResolve: true, strict: true, lib: ['lib.es5.d.ts'], types: [] });
  const checker = program.getTypeChecker();
  const alias = program.getSourceFile(path)?.statements.find((one) => ts.isTypeAliasDeclaration(one) && one.name.text === 'RocketMQHealth');
  const type = checker.getTypeAtLocation(alias as ts.Node);
  expect(checker.typeToString(type, undefined, ts.TypeFormatFlags.InTypeAlias)).toContain('status: "up" | "degraded" | "down"');
});
