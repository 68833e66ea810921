import { StrictMode, useState } from 'react';
import { createRoot } from 'react-dom/client';
import { type Login, useChat } from './useChat';

function Chat({ login }: { login: Login }) {
  const [peer, setPeer] = useState(login.peer);
  const { messages, state, error, send } = useChat({ ...login, peer });
  return (
    <>
      <p role="status">{error || state}</p>
      <label>Chat with <input name="peer" defaultValue={peer} onBlur={({ target }) => setPeer(target.value || peer)} /></label>
      <ul>
        {messages.map((message) => (
          <li key={message.id}>{`${message.from}: ${message.content.content}`}</li>
        ))}
      </ul>
      <form action={(form) => send(String(form.get('text')))}>
        <label>Message <input name="text" required autoComplete="off" /></label>
        <button>Send</button>
      </form>
    </>
  );
}

function App() {
  const [login, setLogin] = useState<Login>();
  if (login) return <Chat login={login} />;
  const submit = (form: FormData) => setLogin({ url: String(form.get('url')), token: String(form.get('token')), peer: String(form.get('peer')) });
  return (
    <form action={submit}>
      <label>Server <input name="url" type="url" pattern="https?://.*" required defaultValue="http://127.0.0.1:8080" /></label>
      <label>Token <input name="token" required /></label>
      <label>Chat with <input name="peer" required /></label>
      <button>Connect</button>
    </form>
  );
}

createRoot(document.getElementById('app')!).render(
  <StrictMode>
    <App />
  </StrictMode>,
);
