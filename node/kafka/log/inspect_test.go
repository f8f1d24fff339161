package log

import (
	"os"
	"path/filepath"
	"testing"

	"kdrill/admin/values/logs"
)

func TestAListingShowsALogWithoutOpeningIt(t *testing.T) {
	d := openDir(t, t.TempDir())
	l := openLog(t, d, small())
	for i := range 41 {
		lead(t, l, int32(2+i/20), 3)
	}
	expect := func(story string, want logs.Position, isDamaged bool) {
		t.Helper()
		all, err := List([]string{d.path, filepath.Join(d.path, "absent")})
		if err != nil {
			t.Fatal(err)
		}
		got, err := all[TopicPartition{"orders", 0}].Read()
		hasHistory := got.At(60).Epoch == 2 && got.At(61).Epoch == 3
		if err != nil || got.Last() != want || got.IsDamaged != isDamaged || !hasHistory {
			t.Errorf("%s: got %+v, %v; want the end %v, damaged %t", story, got, err, want, isDamaged)
		}
	}
	expect("while its broker runs", logs.Position{Epoch: 4, Offset: 123}, false)

	segments := segmentFiles(t, l, ".log")
	last := filepath.Join(l.path, filepath.Base(segments[len(segments)-1]))
	if err := d.Close(true); err != nil {
		t.Fatal(err)
	}
	expect("with an index", logs.Position{Epoch: 4, Offset: 123}, false)

	info, err := os.Stat(last)
	if err == nil {
		err = os.Truncate(last, info.Size()-1)
	}
	if err != nil {
		t.Fatal(err)
	}
	expect("with half a batch", logs.Position{Epoch: 3, Offset: 120}, false)

	if err := os.WriteFile(filepath.Join(d.path, hwFile), []byte("0\n1\norders 0 123\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	expect("below its high watermark", logs.Position{Epoch: 3, Offset: 120}, true)
}
