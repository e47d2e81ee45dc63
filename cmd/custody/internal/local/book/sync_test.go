package book

import "testing"

func TestCommitsFlushTheDriveCache(t *testing.T) {
	b, err := connect(":memory:")
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	var on bool
	if err := b.db.QueryRow(`PRAGMA fullfsync`).Scan(&on); err != nil || !on {
		t.Errorf("fullfsync = %t, %v; want true", on, err)
	}
}
