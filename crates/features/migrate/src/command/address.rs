//! Checks that the address in the links to copied files leads to this service.

use super::Run;
use crate::batch::Mode;
use bytes::Bytes;
use hongyan_http::{Client, Options, http::Request};
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(10);
/// Largest answer that is read, in bytes.
const MAX_ANSWER: usize = 1 << 20;

impl Run<'_, '_> {
    /// A problem fails a verification. An import only warns, because the address may not be in use yet.
    pub(super) fn check_address(&mut self, url: &str) {
        let Err(problem) = self.try_address(url) else { return };
        let problem = format!("--url may not lead to this service: {problem}");
        if self.import.settings.mode == Mode::Verify {
            self.outcomes.add_failed_check(&problem);
        } else {
            self.terminal.say(format_args!("warning: {problem}"));
        }
    }

    fn try_address(&self, url: &str) -> Result<(), String> {
        let ping = format!("{}/v1/ping", url.trim_end_matches('/'));
        match self.status_of(&ping).map_err(|error| format!("{ping}: {error}"))? {
            204 => {}
            status => return Err(format!("{ping} answers with {status} instead of 204")),
        }
        // The message does not name the link, which gives access to the file. A file in a bucket is redirected.
        match self.link.as_deref().map(|link| self.status_of(link)).transpose()? {
            None | Some(200 | 206 | 302 | 307) => Ok(()),
            Some(status) => Err(format!("the link to a copied file answers with {status}")),
        }
    }

    fn status_of(&self, url: &str) -> Result<u16, String> {
        let request = Request::get(url).header("range", "bytes=0-0").body(Bytes::new());
        let client = Client::new(Options::default());
        let sent = client.send(request.map_err(|error| error.to_string())?, TIMEOUT, MAX_ANSWER);
        Ok(self.import.runtime.block_on(sent).map_err(|error| error.to_string())?.status().as_u16())
    }
}
