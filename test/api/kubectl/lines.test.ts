import { readdirSync } from 'node:fs';
import { describe, test } from 'vitest';
import { compare } from './compare.ts';
import { readSections } from './lines.ts';

describe.for(readdirSync(`${import.meta.dirname}/lines`))('%s', (name) => {
  for (const section of readSections(name)) test(section.title, () => compare(section), 900_000);
});
