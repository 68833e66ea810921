/**
 * Tells the site's developer of a mistake.
 */

/** @param {string} code @param {string} message */
export const warn = (code, message) => console.warn(`hongyan-chat: ${code}: ${message}`);
