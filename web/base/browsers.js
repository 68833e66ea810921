/**
 * The oldest browsers that the chat supports.
 */

/**
 * Chrome and Edge 111, Firefox 121 and Safari 16.4 are the first with all of these. page.css has the same condition.
 */
const NEEDED = '(color: color-mix(in srgb, red, red)) and (width: 1lh) and selector(:has(a))';

export const isSupported = () => CSS.supports(NEEDED);
