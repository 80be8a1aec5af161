/** The keys under which the browser keeps the running lesson. */
export const lessonKeys = {
  id: 'exercise-id',
  /** Only a namespace that was created for the lesson, and is deleted with it. */
  namespace: 'exercise-namespace',
  /** The index of the current step. */
  step: 'exercise-step',
  /** The number of steps whose check has passed. */
  done: 'exercise-done',
  /** The number of hints that the user has seen in the current step. The solution counts as one more. */
  helps: 'exercise-helps',
} as const;
