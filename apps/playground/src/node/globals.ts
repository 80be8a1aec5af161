// Safari has no disposable stacks.
import 'core-js/actual/async-disposable-stack/index.js';
import 'core-js/actual/disposable-stack/index.js';
import { Buffer } from './buffer.ts';
import * as process from './process.ts';
import { globalTimers } from './timers.ts';

Object.assign(globalThis, { Buffer, process, ...globalTimers });
