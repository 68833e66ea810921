import { Chat, ChatProvider, useUnread } from 'hongyan/react';
import { StrictMode, useState } from 'react';
import { createRoot } from 'react-dom/client';

/** A message of the application's own class. Its sender chooses the content, so check each field. */
function Order({ id }: { id: number }) {
  const [isOpen, setOpen] = useState(false);
  return <button onClick={() => setOpen(!isOpen)}>Order {id}{isOpen && ' is on its way'}</button>;
}

/** The pages of an application. The number is live on each of them. */
function Pages() {
  const [page, setPage] = useState<'home' | 'inbox'>('inbox');
  const unread = useUnread();
  return (
    <>
      <nav>
        <button onClick={() => setPage('home')}>Home</button>
        <button onClick={() => setPage('inbox')}>Inbox</button>
      </nav>
      <p role="status">{unread} unread</p>
      {page === 'inbox' ? (
        <Chat
          style={{ '--hongyan-accent': '#087ea4' }}
          renderers={{ 'app:Order': { render: ({ content }) => <Order id={Number(content.id)} />, preview: () => '[Order]' } }}
        >
          <p slot="empty">Nobody has written to you yet.</p>
        </Chat>
      ) : (
        <h1>Home</h1>
      )}
    </>
  );
}

function App() {
  // In an application, the back end provides the token: getToken={() => fetch('/chat-token')}
  const [login, setLogin] = useState<{ url: string; token: string }>();
  if (login) {
    return (
      <ChatProvider url={login.url} token={login.token}>
        <Pages />
      </ChatProvider>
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
