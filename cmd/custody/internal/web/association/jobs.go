package association

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// work is the association's part of a job.
type work struct {
	desk   *desk
	form   *form
	letter string // an invitation; only the job's goroutine uses it until the job has ended
}

// task is the working state of a job. Only the job's goroutine uses it.
type task struct {
	*site.Task
	*work
}

func (w *work) Do(t *site.Task) {
	t.Conclude(t.Execute(func() error { return w.form.run(&task{t, w}) }))
	t.End()
}

func (v *visit) startJob() error {
	if err := v.ParseForm(); err != nil {
		return err
	}
	form, f, err := v.blank()
	if err != nil {
		return err
	}
	upload, err := v.ReadForm(&f)
	if err == nil && form.complete != nil {
		err = form.complete(v, &f)
	}
	if err != nil {
		return err
	}
	return v.StartJob(f, upload, &work{desk: v.desk, form: form})
}

// jobPage is a job as it stands.
type jobPage struct {
	site.JobPage
	Letter string
}

func (v *visit) showJob() error {
	j, err := v.Job()
	if err != nil {
		return err
	}
	p := jobPage{JobPage: v.FollowJob(j)}
	if p.Ended {
		p.Letter = j.Work.(*work).letter
	}
	return v.Render("job", p.Form.Title, p)
}
