// Creating and formatting rules needs no I/O, so a browser can load this part as `@wherry/node-iptables/rules`.
export * from './model.ts';
export { renderRule } from './render.ts';
export * from './rule.ts';
