//! Checks that the address in the links to copied files leads to this service.

use super::Run;
use crate::batch::Mode;
use bytes::Bytes;
use hongyan_http::{
    Client, Options,
    http::{Request, Response, header},
};
use std::time::Duration;
use url::Url;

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
        match self.first_byte(&ping).map_err(|error| format!("{ping}: {error}"))?.status().as_u16() {
            204 => {}
            status => return Err(format!("{ping} answers with {status} instead of 204")),
        }
        let Some(link) = &self.link else { return Ok(()) };
        let mut answer = self.first_byte(link)?;
        // A file in a bucket is redirected.
        let location = answer
            .headers()
            .get(header::LOCATION)
            .and_then(|to| Url::parse(link).ok()?.join(to.to_str().ok()?).ok());
        if let Some(location) = location {
            answer = self.first_byte(location.as_str())?;
        }
        match answer.status().as_u16() {
            206 => Ok(()),
            // The message does not name the link, which gives access to the file.
            status => Err(format!("the link to a copied file answers with {status} instead of 206")),
        }
    }

    fn first_byte(&self, url: &str) -> Result<Response<Bytes>, String> {
        let request = Request::get(url).header(header::RANGE, "bytes=0-0").body(Bytes::new());
        let client = Client::new(Options::default());
        let sent = client.send(request.map_err(|error| error.to_string())?, TIMEOUT, MAX_ANSWER);
        self.import.runtime.block_on(sent).map_err(|error| error.to_string())
    }
}
