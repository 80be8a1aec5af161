import { jsonInteger } from '@wherry/apimachinery';
import type { ParseOptions, ScalarTag, SchemaOptions, DocumentOptions } from 'yaml';

type Tags = Extract<NonNullable<SchemaOptions['customTags']>, (...args: never) => unknown>;

/**
 * The types of unquoted values in Kubernetes' YAML, which is version 1.1 with some differences: timestamps and times
 * such as `12:30:00` are strings, and numbers need a digit before the exponent.
 */
const kubernetesTags: Tags = (tags) =>
  tags.flatMap((tag) => {
    if (typeof tag === 'string' || !('test' in tag) || !(tag.test instanceof RegExp)) return [tag];
    if (tag.tag.endsWith(':timestamp') || ('format' in tag && tag.format === 'TIME')) return [];
    const isFloat = tag.tag.endsWith(':float') && !tag.test.source.includes('nan');
    return [isFloat ? { ...(tag as ScalarTag), test: new RegExp(`(?=^[-+]?\\.?[0-9])${tag.test.source}`) } : tag];
  });

/**
 * Options for the package `yaml`, so that it parses manifests like upstream: `0755` is a number in base 8, and `yes` is
 * true.
 */
export const yamlOptions: ParseOptions & DocumentOptions & SchemaOptions = {
  version: '1.1',
  merge: true,
  schema: 'yaml-1.1',
  customTags: kubernetesTags,
};

/** Reads integers beyond 2^53 as bigints, like parseExactJson(). The option `intAsBigInt` would apply to all integers. */
export const exactIntegerTags: Tags = (tags) =>
  tags.map((tag) => {
    if (typeof tag === 'string' || !tag.tag.endsWith(':int')) return tag;
    const integerTag = tag as ScalarTag;
    const resolve: ScalarTag['resolve'] = (text, onError, options) => {
      const value = integerTag.resolve(text, onError, options);
      if (Number.isSafeInteger(value) || !Number.isFinite(value)) return value;
      return jsonInteger(integerTag.resolve(text, onError, { ...options, intAsBigInt: true }) as bigint);
    };
    return { ...integerTag, resolve };
  });

export const exactYamlOptions: typeof yamlOptions = {
  ...yamlOptions,
  customTags: (tags) => exactIntegerTags(kubernetesTags(tags)),
};
