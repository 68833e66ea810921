//! What users and guests have used of the limits of their app's policy. [`Budget`] decides.

use super::Session;
use crate::protocol::errors::{ClientError, Code};
use hongyan_core::{
    model::{Timestamp, UserKey},
    replica::Refused,
    reports,
    rights::{Budget, Exhausted, Rule, Spending},
};
use hongyan_http_server::connections::network;
use parking_lot::Mutex;
use std::{collections::HashMap, net::IpAddr, time::Duration};

/// Who has a budget.
#[derive(Clone, PartialEq, Eq, Hash)]
enum Payer {
    User(UserKey),
    /// All guests of an app at an address.
    Guests(String, IpAddr),
}

/// The budgets of all who have used something within the last day.
#[derive(Default)]
pub(crate) struct Budgets(Mutex<HashMap<Payer, Budget>>);

impl Budgets {
    /// Forgets the budgets that are whole again.
    pub fn forget_unused(&self, now: Timestamp) {
        self.0.lock().retain(|_, budget| !budget.is_unused(now));
    }
}

impl Session {
    /// Whether [`Self::spend`] can fail.
    pub(crate) fn has_budget(&self) -> bool {
        let policy = self.rights().policy();
        policy.sends_per_minute.or(policy.daily_writes).or(policy.new_chats).is_some()
            || self.rights().is_guest()
    }

    /// Charges the user, and for a guest also the address. Charges neither if one of them has reached a limit.
    pub(crate) fn spend(&self, spending: &Spending<'_>) -> Result<(), ClientError> {
        let (now, policy) = (self.edge.steady(), self.rights().policy());
        let user = (Payer::User(self.client.user.clone()), *policy);
        let guests = self.guests().map(|payer| (payer, policy.for_address()));

        let mut budgets = self.edge.budgets.0.lock();
        if let Some((payer, policy)) = &guests {
            let checked = budgets.entry(payer.clone()).or_default().check(now, policy, spending);
            checked.map_err(|limit| refusal(limit, ". The guests at one address share this limit"))?;
        }

        let own = budgets.entry(user.0).or_default();
        own.check(now, &user.1, spending).map_err(|limit| refusal(limit, ""))?;
        own.spend(now, &user.1, spending);
        if let Some((payer, policy)) = guests {
            budgets.entry(payer).or_default().spend(now, &policy, spending);
        }
        Ok(())
    }

    /// Counts a report, unless the user has made too many. The guests at an address count as one user.
    pub(crate) fn count_report(&self) -> Result<(), ClientError> {
        let now = self.edge.steady();
        let payer = self.guests().unwrap_or_else(|| Payer::User(self.client.user.clone()));

        let mut budgets = self.edge.budgets.0.lock();
        let made = &mut budgets.entry(payer).or_default().reports;
        if made.sum(now) >= reports::MAX_PER_DAY {
            let full =
                Refused::Full { what: "reports by one user in 24 hours", max: reports::MAX_PER_DAY as usize };
            return Err(ClientError::from(&full).retry_after(millis(made.wait(now))));
        }
        made.add(now, 1);
        Ok(())
    }

    fn guests(&self) -> Option<Payer> {
        let payer = || Payer::Guests(self.client.user.app().into(), network(self.client.address));
        self.rights().is_guest().then(payer)
    }
}

fn refusal(Exhausted { rule, wait }: Exhausted, addition: &str) -> ClientError {
    let why = Refused::Policy(rule);
    // All clients know how to wait after this code.
    let code = if rule == Rule::SendsPerMinute { Code::RateLimited } else { Code::of(&why) };
    ClientError::new(code, format!("{why}{addition}")).retry_after(millis(wait))
}

fn millis(time: Duration) -> u64 {
    time.as_micros().div_ceil(1_000) as u64
}
