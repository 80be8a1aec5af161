import type { AutoscalingV1HorizontalPodAutoscaler, HorizontalPodAutoscaler } from '@wherry/api';
import { autoscalerFromV1, autoscalerToV1, keepAutoscalerAnnotations } from '@wherry/api/conversion';
import { deepEqual, type KubeObject } from '@wherry/apimachinery';
import type { Conversion } from '../served.ts';
import type { Strategy } from '../strategy.ts';

type V1 = AutoscalingV1HorizontalPodAutoscaler;

/** Serves autoscaling/v1 from objects that are stored as autoscaling/v2. */
export const autoscalingV1Conversion: Conversion = {
  toStorage: (object) => autoscalerFromV1(object as V1),
  fromStorage: (object) => autoscalerToV1(object as HorizontalPodAutoscaler),
};

export const autoscalerStrategy: Strategy = {
  hasStatus: true,
  countsGeneration: true,
  allowsUnconditionalUpdate: true,
  prepareForCreate(object) {
    const autoscaler = object as HorizontalPodAutoscaler;
    autoscaler.status = { desiredReplicas: 0 };
    if (isV1(object)) keepAutoscalerAnnotations(object, { ...object, metadata: { name: '' } }, 'status');
  },
  prepareForUpdate(object, old) {
    if (!isV1(object)) return;
    keepAutoscalerAnnotations(object, old as V1, 'status');
    // In v1, parts of the spec are annotations.
    if (!deepEqual(autoscalerFromV1(object).spec, autoscalerFromV1(old as V1).spec))
      object.metadata.generation = (old.metadata.generation ?? 0) + 1;
  },
  prepareForStatusUpdate(object, old) {
    if (isV1(object)) keepAutoscalerAnnotations(object, old as V1, 'spec');
  },
};

function isV1(object: KubeObject): object is V1 {
  return object.apiVersion === 'autoscaling/v1';
}
