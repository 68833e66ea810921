/**
 * `hongyan/react`: the element as a component, and a hook for the number of unread messages. See docs/react.md.
 *
 * A provider owns the elements, and so the sessions (react-pool.js). A `Chat` shows one of them while it is mounted.
 */

'use client';

import {
  createContext,
  createElement,
  forwardRef,
  useContext,
  useEffect,
  useImperativeHandle,
  useLayoutEffect,
  useRef,
  useState,
} from 'react';
import { createPortal } from 'react-dom';
import './element.js';
import { Pool } from './react-pool.js';
import { PropWriter } from './react-props.js';
import { Drawings } from './react-renderers.js';

/**
 * @typedef {import('./element.js').HongyanChat} HongyanChat
 * @typedef {import('./react-props.js').LoginProps} LoginProps
 * @typedef {import('./react-props.js').ElementProps & LoginProps & {children?: import('react').ReactNode}} ChatProps
 *
 * @typedef {object} Shared what a provider gives to its descendants
 * @property {Pool | null} pool null in server-side rendering
 * @property {LoginProps} login
 * @property {import('react').RefObject<HTMLElement | null>} parking the hidden parent of the elements that no `Chat`
 *   shows
 */

const SharedContext = createContext(/** @type {Shared | null} */ (null));
const UnreadContext = createContext(/** @type {number | null} */ (null));

/** React 18 warns of layout effects on the server, where no effect runs anyway. */
const useDomEffect = globalThis.document ? useLayoutEffect : useEffect;

/**
 * Keeps the user's session while the pages of an application change.
 * @param {LoginProps & {children?: import('react').ReactNode}} props
 */
export function ChatProvider({ children, ...login }) {
  const [pool] = useState(() => (globalThis.document ? new Pool() : null));
  const [unread, setUnread] = useState(0);
  const parking = useRef(/** @type {HTMLElement | null} */ (null));
  const shared = { pool, login, parking };

  // After each rendering, so that the parked elements get the newest props.
  useDomEffect(() => void pool?.park(login, parking.current));
  useDomEffect(() => {
    const element = pool?.counter.element;
    const update = () => setUnread(element?.unread ?? 0);
    element?.addEventListener('unread', update);
    return () => element?.removeEventListener('unread', update);
  }, [pool]);

  const counted = createElement(UnreadContext.Provider, { value: unread }, children);
  const place = createElement('span', { ref: parking, hidden: true });
  return createElement(SharedContext.Provider, { value: shared }, counted, place);
}

/** The number of unread messages, without those of muted conversations. It is 0 until it is known. */
export function useUnread() {
  const unread = useContext(UnreadContext);
  if (unread === null) throw new Error('useUnread needs a ChatProvider above it');
  return unread;
}

/**
 * Takes an element of the provider, or makes one if there is no provider.
 * @param {Shared | null} shared
 * @param {ChatProps} props
 */
function useWriterRef(shared, props) {
  const writerRef = useRef(/** @type {PropWriter | null} */ (null));
  // The cleanup needs the provider's newest props, not those of the first rendering.
  const latest = useRef(shared);
  useDomEffect(() => void (latest.current = shared));

  useDomEffect(() => {
    const writer = shared?.pool?.take(props) ?? new PropWriter();
    writerRef.current = writer;

    return () => {
      writer.element.remove();
      const provider = latest.current;
      provider?.pool?.giveBack(writer);
      provider?.pool?.park(provider.login, provider.parking.current);
    };
  }, []);
  return /** @type {import('react').RefObject<PropWriter>} in effects, it is never null */ (writerRef);
}

/** The chat. Its props are the attributes, properties and events of `<hongyan-chat>`, and its `ref` is that element. */
export const Chat = forwardRef(
  /** @param {ChatProps} props @param {import('react').ForwardedRef<HongyanChat>} ref */
  function Chat({ children, ...props }, ref) {
    const shared = useContext(SharedContext);
    const writerRef = useWriterRef(shared, props);
    const place = useRef(/** @type {HTMLElement | null} */ (null));
    const [writer, setWriter] = useState(/** @type {PropWriter | null} */ (null));

    useDomEffect(() => {
      const { element } = writerRef.current;
      // `useUnread` counts all conversations, also while this `Chat` shows only one.
      const count = writerRef.current === shared?.pool?.counter ? 'all' : props.count;
      const disable = [shared?.login.disable, props.disable].join(' ').trim() || undefined;
      writerRef.current.write({ ...shared?.login, ...props, count, disable });
      if (element.parentNode !== place.current) place.current?.append(element);
      setWriter(writerRef.current);
    });
    useImperativeHandle(ref, () => writerRef.current.element, []);

    const slots = writer && createPortal(children, writer.element);
    const drawings = writer && createElement(Drawings, { portals: writer.portals, renderers: props.renderers });
    return createElement('div', { ref: place, style: { display: 'contents' } }, slots, drawings);
  },
);
