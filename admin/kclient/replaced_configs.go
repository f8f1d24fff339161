package kclient

import (
	"context"
	"fmt"
)

// truncationNotes has the configs that a truncation replaces for a moment, so that the next one can restore them if kdrill is killed.
type truncationNotes struct {
	Topics map[string]ReplacedConfigs `json:"topics,omitempty"`
}

// ReplacedConfigs are the own values that a topic had before kdrill replaced them.
type ReplacedConfigs struct {
	TopicID string            `json:"topic_id"`
	Own     map[string]string `json:"own"`
}

// NoteReplacedConfigs remembers the own configs of a topic, or forgets them if replaced is nil.
func (c *Client) NoteReplacedConfigs(ctx context.Context, topic string, replaced *ReplacedConfigs) error {
	v, err := c.view(ctx)
	if err != nil {
		return err
	}

	err = v.truncations.Update(func(notes *truncationNotes) {
		if notes.Topics == nil {
			notes.Topics = map[string]ReplacedConfigs{}
		}
		delete(notes.Topics, topic)
		if replaced != nil {
			notes.Topics[topic] = *replaced
		}
	})
	if err != nil {
		return fmt.Errorf("note the configs of %s: %w", topic, err)
	}
	return nil
}

// ReplacedConfigs returns the configs that kdrill has not restored yet, by topic.
func (c *Client) ReplacedConfigs(ctx context.Context) map[string]ReplacedConfigs {
	v, err := c.view(ctx)
	if err != nil {
		return nil
	}
	return v.truncations.Load().Topics
}
