export { Tour } from './tour.ts';
