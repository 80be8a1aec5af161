import type { Flight } from './flight.ts';

const maxMessages = 14;

/**
 * Returns the last messages of a component up to a time, with the latest first. Background messages, such as
 * heartbeats, are returned only if there are no others.
 */
export function lastMessages(flights: readonly Flight[], component: string, time: number): Flight[] {
  const important: Flight[] = [];
  const routine: Flight[] = [];
  for (let index = flights.length - 1; index >= 0 && important.length < maxMessages; index--) {
    const flight = flights[index]!;
    if ((flight.from !== component && flight.to !== component) || flight.departAt > time) continue;
    if (!flight.isBackground) important.push(flight);
    else if (routine.length < maxMessages) routine.push(flight);
  }
  return important.length === 0 ? routine : important;
}
