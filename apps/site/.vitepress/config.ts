export { createConfig as default } from '../src/config.ts';
