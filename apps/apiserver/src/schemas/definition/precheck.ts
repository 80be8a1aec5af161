import type { CustomResourceDefinition } from '@wherry/api';
import { nextTimeSlice } from '../../event-loop/time-slices.ts';
import { precheckSchema } from './schema-rules.ts';
import { definitionSchemas } from './validate.ts';

/**
 * Checks the schemas of a definition in slices that yield to the event loop. Validation is synchronous and reuses the
 * results: checking a large schema at once would block the event loop.
 */
export async function precheckSchemas({ spec }: CustomResourceDefinition): Promise<void> {
  await nextTimeSlice();
  for (const schema of definitionSchemas(spec.versions)) await precheckSchema(schema);
  await nextTimeSlice();
}
