'use strict';
// Jest replaces `require` with a function that cannot load ES modules, and gives tests a copy of `process`. Node's own
// `require` is reached through the main context. Jest's fake timers do not apply to the modules that it loads.
var mainProcess = require('vm').runInThisContext('process');

module.exports = mainProcess.getBuiltinModule('module').createRequire(__filename);
