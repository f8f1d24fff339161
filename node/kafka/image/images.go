package image

import (
	"context"
	"sync"
)

// Images holds the newest image of the metadata.
type Images struct {
	mu      sync.Mutex
	newest  *Image
	changed chan struct{}
}

// NewImages returns images that begin with an empty one.
func NewImages() *Images { return &Images{newest: New(), changed: make(chan struct{})} }

// Publish sets the newest image.
func (i *Images) Publish(im *Image) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.newest = im
	close(i.changed)
	i.changed = make(chan struct{})
}

// Newest returns the newest image.
func (i *Images) Newest() *Image {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.newest
}

// Await waits for an image that wanted accepts.
func (i *Images) Await(ctx context.Context, wanted func(*Image) bool) (*Image, error) {
	for {
		i.mu.Lock()
		im, changed := i.newest, i.changed
		i.mu.Unlock()
		if wanted(im) {
			return im, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Follow calls take with each pair of consecutive images, beginning with from, until ctx ends. Images that come while
// take runs are combined.
func (i *Images) Follow(ctx context.Context, from *Image, take func(old, now *Image)) error {
	for {
		now, err := i.Await(ctx, func(im *Image) bool { return im != from })
		if err != nil {
			return err
		}
		take(from, now)
		from = now
	}
}
