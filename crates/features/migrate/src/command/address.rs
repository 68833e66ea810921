//! Checks that the address in the links to copied files leads to Hongyan.

use super::Run;
use crate::{
    batch::{Mode, Outcome},
    input::Place,
};
use bytes::Bytes;
use hongyan_http::{Client, Options, http::Request};
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(10);
/// Largest answer that is read, in bytes.
const MAX_ANSWER: usize = 1 << 20;

impl Run<'_, '_> {
    /// A wrong answer fails a verification. No answer is a warning, because a machine may not reach its own public address.
    pub(super) fn check_address(&mut self, url: &str) -> Result<(), String> {
        let ping = format!("{}/v1/ping", url.trim_end_matches('/'));
        let request = Request::get(&ping).body(Bytes::new()).map_err(|error| error.to_string())?;
        let answer =
            self.import.runtime.block_on(Client::new(Options::default()).send(request, TIMEOUT, MAX_ANSWER));
        let problem = match answer.map(|response| response.status().as_u16()) {
            Ok(204) => return Ok(()),
            Ok(300..400) => format!("{ping} redirects, so the links to copied files were not checked"),
            Err(error) => {
                format!("{ping} does not answer, so the links to copied files may not work: {error}")
            }
            Ok(status) => {
                let problem = format!(
                    "{ping} answers with {status} instead of 204, so the links to copied files do not lead to Hongyan"
                );
                if self.import.settings.mode == Mode::Verify {
                    return self.outcomes.add(Place::of_file("--url"), Outcome::Different(problem));
                }
                problem
            }
        };
        self.terminal.say(format_args!("warning: --url: {problem}"));
        Ok(())
    }
}
