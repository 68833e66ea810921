import 'hongyan/chat.js';
import type { Attributes as ChatAttributes, Events, HongyanChat } from 'hongyan/chat.js';
import { type HTMLAttributes, type Ref, StrictMode, useState } from 'react';
import { createRoot } from 'react-dom/client';

// React passes `onunread` to the event `unread`, and `getToken` to the property of this name.
type Listeners = { [K in keyof Events as `on${K}`]?: (event: CustomEvent<Events[K]>) => void };
type Properties = Partial<Pick<HongyanChat, 'getToken' | 'getUsers' | 'renderers' | 'subject' | 'prepare' | 'actions'>>;

declare module 'react' {
  namespace JSX {
    interface IntrinsicElements {
      'hongyan-chat': HTMLAttributes<HongyanChat> & ChatAttributes & Listeners & Properties & { ref?: Ref<HongyanChat> };
    }
  }
}

function App() {
  // In an application, the back end provides the token.
  const [login, setLogin] = useState<{ url: string; token: string }>();
  const [unread, setUnread] = useState(0);
  if (login) {
    return (
      <>
        <p role="status">{unread} unread</p>
        <hongyan-chat url={login.url} token={login.token} onunread={({ detail }) => setUnread(detail.total)} />
      </>
    );
  }
  return (
    <form action={(form) => setLogin({ url: String(form.get('url')), token: String(form.get('token')) })}>
      <label>Server <input name="url" type="url" required defaultValue="http://127.0.0.1:8080" /></label>
      <label>Token <input name="token" required /></label>
      <button>Connect</button>
    </form>
  );
}

createRoot(document.getElementById('app')!).render(
  <StrictMode>
    <App />
  </StrictMode>,
);
