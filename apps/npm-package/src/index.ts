export * from '@wherry/check-operator';
export * from '@wherry/standalone';
export { createCa, issue, type IssueOptions, type KeyPair } from '@wherry/pki';
