//! Counts the users of sessions as [active](crate::usage): when a session is admitted, and on each further day.

use super::Driver;
use crate::usage::Day;
use hongyan_core::replica::SessionId;

impl Driver {
    pub(super) fn count_user(&self, session: SessionId) {
        if let Some(user) = self.ports.get(&session).and_then(|port| port.active_user()) {
            self.observers.meter.lock().count_active(user, self.day);
        }
    }

    /// Counts the users of all sessions, if the day has changed since the last turn.
    pub(super) fn count_users_of_new_day(&mut self, today: Day) {
        if self.day == today {
            return;
        }

        self.day = today;
        let mut meter = self.observers.meter.lock();
        for user in self.ports.values().filter_map(|port| port.active_user()) {
            meter.count_active(user, today);
        }
    }
}
