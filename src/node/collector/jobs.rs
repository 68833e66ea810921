//! Describes the troubles of periodic jobs.
//!
//! A job has a *trouble* if it has failed, is late, or is *held*: paused through the admin address.

use hongyan_core::model::Timestamp;
use hongyan_hub::{
    jobs::{JobStatus, Trouble},
    problems::{Kind, Problem},
};
use hongyan_support::calendar;

/// One problem for each trouble of a job of `node`.
pub(super) fn problems(job: &JobStatus, node: &str, now: Timestamp) -> Vec<Problem> {
    let name = job.name;
    let (kind, subject) = match name {
        "backup" => (Kind::Backup, format!("the backup of {node}")),
        _ => (Kind::Job, format!("the job `{name}` of {node}")),
    };

    let describe = |trouble| match trouble {
        Trouble::Failed(why) => special_failure(name, node, &why).unwrap_or_else(|| {
            Problem::new(kind, format!("{subject} has failed: {why}{}", consequence(name)))
        }),
        Trouble::Late(due) => {
            let due = calendar::format(due.seconds().cast_signed());
            Problem::new(kind, format!("{subject} is late. It was due at {due} UTC{}", consequence(name)))
        }
        Trouble::Held => {
            Problem::new(Kind::JobHeld, format!("the job `{name}` of {node} is held, and does not run"))
        }
    };
    // A failure of the job `acme` is left out. The problem about the certificate already has its error,
    // together with the time of the expiry.
    let is_repeated = |trouble: &Trouble| name == "acme" && matches!(trouble, Trouble::Failed(_));
    job.troubles(now).into_iter().filter(|trouble| !is_repeated(trouble)).map(describe).collect()
}

/// The problem for a job whose failure has a kind and a text of its own.
/// `None` for all other jobs.
fn special_failure(name: &str, node: &str, why: &str) -> Option<Problem> {
    let (kind, text) = match name {
        "scrub" => (Kind::Damaged, format!("{node} cannot check its store for damage: {why}")),
        "healing" => (Kind::Damaged, why.into()),
        "node_certificates" => (Kind::Certificate, format!("{node} {why}")),
        _ => return None,
    };
    Some(Problem::new(kind, text))
}

/// What users lose while a job does not work, as a further sentence.
fn consequence(name: &str) -> &'static str {
    match name {
        "purge" => ". Erased and recalled texts stay on its disk",
        "retention" | "file_expiry" | "audit_expiry" | "report_expiry" | "logout_expiry" | "key_expiry" => {
            ". Expired data stays on its disk"
        }
        "search_index" => ". Searches can miss messages",
        "tls_files" => ". It keeps its previous certificate",
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_hub::jobs::Jobs;
    use std::time::Duration;

    #[tokio::test]
    async fn every_failed_job_is_a_problem_and_released_texts_stay() {
        for (name, kind, text) in [
            ("backup", Kind::Backup, "the backup of east has failed: no space"),
            ("scrub", Kind::Damaged, "east cannot check its store for damage: no space"),
            (
                "purge",
                Kind::Job,
                "the job `purge` of east has failed: no space. Erased and recalled texts stay on its disk",
            ),
            ("future", Kind::Job, "the job `future` of east has failed: no space"),
        ] {
            let job = Jobs::default().register(name);
            job.due(Duration::ZERO).await.finish(&Err::<(), _>("no space"));
            assert_eq!(
                problems(&job.status(), "east", hongyan_hub::now()),
                [Problem::new(kind, text.into())]
            );

            job.recover();
            assert_eq!(problems(&job.status(), "east", hongyan_hub::now()), []);
        }
    }

    #[test]
    fn a_late_backup_names_its_time() {
        let job = Jobs::default().register("backup");
        job.expect(Timestamp::from_millis(60_000), Duration::ZERO);
        let text = "the backup of east is late. It was due at 1970-01-01 00:01:00 UTC";
        assert_eq!(
            problems(&job.status(), "east", hongyan_hub::now()),
            [Problem::new(Kind::Backup, text.into())]
        );
    }
}
