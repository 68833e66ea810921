// The types of `hongyan/chat.js`. tools/element.js copies this file beside the generated ones.

import type { HongyanChat } from './web/element/element.js';
import type { Attributes as ChatAttributes, Events, Properties } from './web/element/types.js';

export { HongyanChat } from './web/element/element.js';
export type {
  Actions,
  Address,
  Attributes,
  Attributes as ChatAttributes,
  ConversationAction,
  Events,
  Feature,
  GetToken,
  GetTranscript,
  GetTranslation,
  GetUsers,
  Message,
  MessageAction,
  NativePush,
  OwnTexts,
  Push,
  Renderer,
  State,
  Subject,
  User,
  WebPush,
} from './web/element/types.js';

declare global {
  interface HTMLElementTagNameMap {
    'hongyan-chat': HongyanChat;
  }
}

type Listener<K extends keyof Events> = (event: CustomEvent<Events[K]>) => void;
type Settings = ChatAttributes & Partial<Properties>;

// TypeScript ignores the following declarations in a project without that framework.

// @ts-ignore React can be installed without its types.
declare module 'react' {
  namespace JSX {
    interface IntrinsicElements {
      // React 19 passes `onunread` to the event `unread`.
      // @ts-ignore
      'hongyan-chat': DetailedHTMLProps<HTMLAttributes<HongyanChat>, HongyanChat> &
        Settings & { [K in keyof Events as `on${K}`]?: Listener<K> };
    }
  }
}

declare module 'vue' {
  interface GlobalComponents {
    'hongyan-chat': new () => HongyanChat & {
      $props: Settings & { [K in keyof Events as `on${Capitalize<K>}`]?: Listener<K> };
    };
  }
}
