/** The icons that a chat shows before the first call. Paths as in view/icons.js. */

export const PHONE = [
  'M5.5 4h3l1.7 4.3-2.1 1.5a11 11 0 0 0 6.1 6.1l1.5-2.1 4.3 1.7v3a1.5 1.5 0 0 1-1.6 1.5A15.5 15.5 0 0 1 4 5.6 1.5 1.5 0 0 1 5.5 4z',
];
export const CAMERA = [
  'M5 6.5h8.5a2 2 0 0 1 2 2v7a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2v-7a2 2 0 0 1 2-2z',
  'M15.5 10.5L21 7.5v9l-5.5-3',
];
