import { bool, string } from '@wherry/command-line';
import { type ApiResource, singularName } from '../resources/api-resource.ts';
import type { Unstructured } from '../resources/unstructured.ts';
import { dryRunSuffixes, type DryRun } from '../resources/write-options.ts';
import { createPrinter, type Printer, type PrinterOptions } from './printer.ts';

export const outputFlags = {
  'allow-missing-template-keys': bool(
    'If true, ignore any errors in templates when a field or map key is missing in the template.',
    true,
  ),
  output: string(
    'Output format. One of: (json, yaml, kyaml, name, go-template, go-template-file, template, templatefile, jsonpath, jsonpath-as-json, jsonpath-file).',
    '',
    { short: 'o' },
  ),
  'show-managed-fields': bool('If true, keep the managedFields when printing objects in JSON or YAML format.'),
  template: string('Template string or path to template file to use when -o=go-template, -o=go-template-file.'),
};

interface ResultFlags {
  readonly output: string;
  readonly template: string;
  readonly 'allow-missing-template-keys': boolean;
  readonly 'show-managed-fields': boolean;
}

export function printerOptions(flags: ResultFlags): PrinterOptions {
  const { output, template, 'allow-missing-template-keys': allowMissingKeys } = flags;
  return { output, template, allowMissingKeys, showManagedFields: flags['show-managed-fields'] };
}

/** Prints the result of an operation, either as a message or in the format of --output. */
export class ResultPrinter {
  readonly #printer: Printer | undefined;
  readonly #out: (text: string) => void;
  readonly #suffix: string;

  private constructor(printer: Printer | undefined, out: (text: string) => void, dryRun: DryRun) {
    this.#printer = printer;
    this.#out = out;
    this.#suffix = dryRunSuffixes[dryRun];
  }

  static async create(
    invocation: { readonly flags: ResultFlags; readonly out: (text: string) => void },
    dryRun: DryRun = 'none',
  ): Promise<ResultPrinter> {
    const { flags, out } = invocation;
    const printer = flags.output ? await createPrinter(printerOptions(flags)) : undefined;
    return new ResultPrinter(printer, out, dryRun);
  }

  /** Prints a result such as `deployment.apps/web scaled`. */
  print(resource: ApiResource, object: Unstructured, operation: string): void {
    if (this.#printer) this.#out(this.#printer.print(object));
    else
      this.#out(
        `${object.kind === 'Scale' ? 'scale.autoscaling' : singularName(resource)}/${object.metadata.name ?? ''} ${operation}${this.#suffix}\n`,
      );
  }
}
