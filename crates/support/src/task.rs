//! Moves work that blocks off the threads of the runtime.

/// Runs work that blocks, with a clone of `state`.
pub async fn blocking<S, T, E>(
    state: &S,
    work: impl FnOnce(S) -> Result<T, E> + Send + 'static,
) -> anyhow::Result<T>
where
    S: Clone + Send + 'static,
    T: Send + 'static,
    E: Into<anyhow::Error> + Send + 'static,
{
    let state = state.clone();
    tokio::task::spawn_blocking(move || work(state)).await?.map_err(Into::into)
}
