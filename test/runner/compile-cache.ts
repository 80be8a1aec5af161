import { checkoutRoot } from '../harness/programs.ts';

// For coverage, vitest turns off the compile cache of its workers. The programs that tests start are not measured,
// and would each need many seconds without it.
delete process.env['NODE_DISABLE_COMPILE_CACHE'];
process.env['NODE_COMPILE_CACHE'] ??= `${checkoutRoot}node_modules/.cache/node`;
