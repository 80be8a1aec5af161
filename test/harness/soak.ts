/** `scripts/test --soak` runs full sizes, and every variant of a test. */
export const isSoak: boolean = process.env['WHERRY_SOAK'] !== undefined;
